/** Returns the bytes of a file that is compressed with gzip, in base 64. */
export function unpackFile(packed: string): Promise<Blob> {
  const bytes = Uint8Array.fromBase64(packed);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  return new Response(stream).blob();
}
