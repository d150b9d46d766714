/** `npm run validate:hunts` runs `fencing.ts`, and the name of another file selects that. */
if (process.argv[2] === 'mistakes') await import('./mistakes.ts');
else if (process.argv[2] === 'causes') await import('./causes.ts');
else if (process.argv[2] === 'pairs') await import('./pairs.ts');
else if (process.argv[2] === 'speed') await import('./speed.ts');
else await import('./fencing.ts');
