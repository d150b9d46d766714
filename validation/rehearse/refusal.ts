/** Says why a rehearsal cannot take place. The command prints the message, and exits with 2. */
export class Refusal extends Error {}
