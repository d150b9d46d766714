/** Makes small files from screenshots. */
import gifenc from 'gifenc';
import { PNG } from 'pngjs';

export interface Frame {
  readonly png: Uint8Array;
  readonly milliseconds: number;
}

/** The last of a GIF's 256 colours marks a pixel that is the same as in the frame before. */
const UNCHANGED = 255;
/** The GIF's disposal method that draws the next frame over this one. */
const KEEP = 1;
/** The palette is chosen from this many frames. */
const SAMPLED_FRAMES = 8;
const EXACT_COLOURS = 40;

const decode = (png: Uint8Array) => PNG.sync.read(Buffer.from(png));

/** Reduces a PNG to 255 colours and compresses it. Flat colours do best without a filter. */
export function compactPng(png: Uint8Array): Uint8Array {
  const image = decode(png);
  const colours = commonColours([image.data]);
  const indexOf = indexer(colours);
  for (const [i, pixel] of pixelsOf(image.data).entries())
    image.data.set(colours[indexOf(pixel)]!, 4 * i);
  return PNG.sync.write(image, { colorType: 2, filterType: 0, deflateStrategy: 0 });
}

/** Returns a GIF that repeats the frames. Each frame stores only the pixels that changed. */
export function animatedGif(frames: readonly Frame[]): Uint8Array {
  const images = frames.map(({ png }) => decode(png));
  const step = Math.ceil(images.length / SAMPLED_FRAMES);
  const sample = images.filter((_, i) => i % step === 0 || i === images.length - 1);
  const colours = commonColours(sample.map(({ data }) => data));
  const palette = Array.from({ length: UNCHANGED + 1 }, (_, i) => colours[i] ?? [0, 0, 0]);
  const indexOf = indexer(colours);
  const gif = gifenc.GIFEncoder();
  let before: Uint32Array | undefined;
  for (const [n, { width, height, data }] of images.entries()) {
    const pixels = pixelsOf(data);
    const changes = new Uint8Array(pixels.length).fill(UNCHANGED);
    for (let i = 0; i < pixels.length; i++)
      if (pixels[i] !== before?.[i]) changes[i] = indexOf(pixels[i]!);
    const options = n === 0 ? { palette } : { transparent: true, transparentIndex: UNCHANGED };
    const delay = frames[n]!.milliseconds;
    gif.writeFrame(changes, width, height, { delay, dispose: KEEP, ...options });
    before = pixels;
  }
  gif.finish();
  return gif.bytes();
}

const pixelsOf = (rgba: Uint8Array) => new Uint32Array(new Uint8Array(rgba).buffer);
const rgbOf = (pixel: number) => [...new Uint8Array(Uint32Array.of(pixel).buffer, 0, 3)];

/** Returns a function that finds the index of the colour that is nearest to a pixel. */
function indexer(colours: number[][]): (pixel: number) => number {
  const indexes = new Map<number, number>();
  return (pixel) => {
    if (!indexes.has(pixel)) indexes.set(pixel, gifenc.nearestColorIndex(colours, rgbOf(pixel)));
    return indexes.get(pixel)!;
  };
}

/** The quantizer merges near colours, so those that fill areas are kept exactly beside its own. */
function commonColours(images: readonly Uint8Array[]): number[][] {
  const all = new Uint8Array(Buffer.concat(images));
  const counts = new Map<number, number>();
  for (const pixel of pixelsOf(all)) counts.set(pixel, (counts.get(pixel) ?? 0) + 1);
  const exact = [...counts].sort((a, b) => b[1] - a[1]).slice(0, EXACT_COLOURS);
  return [
    ...exact.map(([pixel]) => rgbOf(pixel)),
    ...gifenc.quantize(all, UNCHANGED - exact.length),
  ];
}
