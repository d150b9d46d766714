/**
 * A temporary file (buffile.c). Its 8 KiB pages are written to the OS cache, read back from there
 * or from disk, and deleted without ever being synced.
 *
 * Left out: other tablespaces, temp_file_limit and 1 GB segments.
 */

import { PAGE_BYTES } from '../../hardware/sizes.ts';
import { pageOf } from '../buffers/page.ts';
import type { Storage } from '../storage/storage.ts';
import { BUF_FILE_READ, BUF_FILE_WRITE, CPU, type WaitState } from '../waits.ts';

/** Pages per disk read: the kernel's read-ahead window. */
const READ_PAGES = 16;

export class TemporaryFile {
  /** Pages in the file. */
  pages = 0;
  private bytes = 0;
  private readonly storage: Storage;
  private readonly file: number;

  constructor(storage: Storage) {
    this.storage = storage;
    this.file = storage.cache.newTemporaryFile();
  }

  /** Appends `bytes`. Returns the CPU time of the copies. */
  *write(bytes: number, wait: WaitState): Generator<undefined, number> {
    const { cache, owner } = this.storage;
    this.bytes += bytes;
    const end = Math.ceil(this.bytes / PAGE_BYTES);
    const due = (end - this.pages) * owner.costs.pageWrite;
    for (; this.pages < end; this.pages++) {
      while (cache.throttlesWriters) {
        wait.now(BUF_FILE_WRITE);
        yield cache.waitForRoom();
        wait.now(CPU);
      }
      if (this.pages % cache.oneOf === 0) cache.write(pageOf(this.file, this.pages / cache.oneOf));
    }
    return due;
  }

  /** Reads the whole file once. Returns the CPU time of the copies. */
  *read(wait: WaitState): Generator<undefined, number> {
    const { cache, owner } = this.storage;
    let missing = 0;
    for (let page = 0; page < this.pages; page += cache.oneOf) {
      missing += cache.oneOf * cache.pages.read(pageOf(this.file, page / cache.oneOf));
      if (missing < READ_PAGES && page + cache.oneOf < this.pages) continue;
      if (missing === 0) continue;
      wait.now(BUF_FILE_READ);
      yield owner.host.disk.read(missing * PAGE_BYTES);
      wait.now(CPU);
      missing = 0;
    }
    return this.pages * owner.costs.pageRead;
  }

  /** Unlinks the file and discards its dirty pages. */
  drop(): void {
    this.storage.cache.pages.drop(this.file);
  }
}
