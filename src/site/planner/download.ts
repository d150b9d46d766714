/** Loads the planner's data files into the page, and unpacks them. */
import { loadData } from '../frame/load.ts';
import { ARCHIVE_DATA, type Archive, type PlannerFiles, partName } from './model.ts';

/** More requests at once would all end together, and show no progress until then. */
const PARALLEL_REQUESTS = 3;

/** Returns the planner's binary files. Rejects if a part cannot be loaded. */
export async function downloadFiles(
  onProgress: (fraction: number, totalBytes: number) => void,
): Promise<PlannerFiles> {
  const archive = await loadData<Archive>(ARCHIVE_DATA);
  const names = Array.from({ length: archive.parts }, (_, index) => partName(index));
  const parts: BlobPart[] = [];
  while (names.length > 0) {
    onProgress(parts.length / archive.parts, archive.compressedBytes);
    const texts = await Promise.all(names.splice(0, PARALLEL_REQUESTS).map(loadData<string>));
    for (const text of texts) parts.push(Uint8Array.fromBase64(text));
  }
  const stream = new Blob(parts).stream().pipeThrough(new DecompressionStream('gzip'));
  const whole = await new Response(stream).arrayBuffer();
  const files = new Map<string, Blob>();
  let offset = 0;
  for (const [name, bytes] of archive.files) {
    files.set(name, new Blob([new Uint8Array(whole, offset, bytes)]));
    offset += bytes;
  }
  return files;
}
