/** Removes credentials from text that is printed or written. */

const REMOVED = '********';

/** Masks the passwords in a command-line argument or message that contains a connection string. */
export function withoutPasswords(text: string): string {
  return text
    .replace(/(:\/\/[^:/\s]*:).*@/g, `$1${REMOVED}@`)
    .replace(/(password\s*=\s*)(?:'(?:\\.|[^'\\])*'|[^\s&]+)/gi, `$1${REMOVED}`);
}

/** A string that contains one of these is a connection string, a key or an HTTP credential. */
const CREDENTIAL = /:\/\/[^:/@\s]*:\S+@|\b(?:password|pwd|secret|token|api_?key)=|\bBearer\s+\S/i;
const CONNECTION_STRING = /\b(?:host|hostaddr|dbname|user)\s*=.*\bpassword\s*=/is;
/** The words before a string that is a password: `PASSWORD '...'`, `api_secret := '...'`. */
const BEFORE_PASSWORD =
  /(?:password|passwd|secret|api_?key)\w*"?\s*(?:text\s*)?(?::=|=>?|DEFAULT)?\s*$/i;

/** Whether a string constant looks like a credential, given the SQL that precedes it. */
export function isCredential(content: string, before: string): boolean {
  if (content === '') return false;
  return (
    CREDENTIAL.test(content) || CONNECTION_STRING.test(content) || BEFORE_PASSWORD.test(before)
  );
}

/** Replaces control characters, so that text from a source cannot steer a terminal. */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\u2028\u2029\u202a-\u202e\u2066-\u2069]+/gu, ' ');
}
