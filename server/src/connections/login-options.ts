/** The option `logins` of `serve`. Without `secret`, `publicKey` or `jwksUrl`, OIDC discovery finds the issuer's keys. */
export interface LoginOptions {
  /** Exactly what the tokens have as `iss`, such as `https://accounts.google.com`. */
  readonly issuer: string
  /** What the tokens have in `aud`; often your client id at the issuer. */
  readonly audience: string
  /** Where the issuer publishes its keys, if it has no OIDC discovery. */
  readonly jwksUrl?: string
  /** The secret with which your own backend signs tokens, at least 32 bytes. */
  readonly secret?: string
  /** The issuer's public key or certificate, as PEM. */
  readonly publicKey?: string
  /** The allowed algorithms, such as `['RS256']`. By default all that fit the kind of key. */
  readonly algorithms?: readonly string[]
  /** The claims that `identity.claims` gets, up to 800 bytes of them; `['sub', 'name']` by default. */
  readonly claims?: readonly string[]
  /** Whether players may play without a login; true by default. */
  readonly guests?: boolean
}
