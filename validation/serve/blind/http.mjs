// The HTTP front end that all programs share. The port is the program's first argument.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

/** Passes each request's body to `store`, and answers 200 if it resolves or 500 if it rejects. */
export function serve(store) {
  createServer(async (request, response) => {
    try {
      await store(await text(request));
    } catch (error) {
      console.error(`request failed: ${error.message}`);
      response.statusCode = 500;
    }
    response.end();
  }).listen(Number(process.argv[2]), '127.0.0.1');
}
