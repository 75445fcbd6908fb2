/**
 * The option `logins` of `serve` is one provider, or a list of providers.
 *
 * Each provider has its own accounts, and gets only the tokens with its `iss`, or with its name before them. A single
 * provider gets all tokens. The flags `--logins-…` do not work with a list.
 */
export type LoginProvider = JwtProvider | OwnProvider

interface AnyProvider {
  /** Whether players may play without a login; true by default. In a list, one `false` counts for the whole server. */
  readonly guests?: boolean
  /** The former `issuer`, after the provider has changed it. Its users then keep their accounts. */
  readonly storedAs?: string
  /** Issuers that have logins in the database, but whose users this server does not accept any more. */
  readonly ignoredIssuers?: readonly string[]
}

/**
 * A provider that issues JSON Web Tokens (JWT). Without `secret`, `publicKey` or `jwksUrl`, OIDC discovery finds the
 * issuer's keys.
 *
 * Discovery needs HTTPS, or an issuer on this machine. A JSON Web Token needs `sub` and `exp`, and the clocks may
 * differ by 30 s.
 */
export interface JwtProvider extends AnyProvider {
  /** Exactly what the tokens have as `iss`, such as `https://accounts.google.com`. */
  readonly issuer: string
  /** What the tokens have in `aud`; often your client id at the issuer. If you give a list, a token must name one of its entries. */
  readonly audience: string | readonly string[]
  /** The claim that has the audience, if that is not `aud`. Clerk has it in `azp`. */
  readonly audienceClaim?: string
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
  /** Whether anonymous users of Firebase and Supabase are guests; true by default. With false, they count as logged in. */
  readonly anonymousAsGuests?: boolean
}

/** A provider that issues any other kind of token, which your `verify` function checks. */
export interface OwnProvider extends AnyProvider {
  /**
   * A name of your choice, such as `poki`. The client passes `poki:TOKEN`; with only one provider, `TOKEN` is enough.
   */
  readonly issuer: string
  /**
   * Returns the token's user, or nothing if the token is invalid. Throw if you cannot verify it now: the client then
   * retries. `signal` aborts after 70 % of `limits.handshakeMs`.
   *
   * A token may be verified twice.
   */
  verify(token: string, signal: AbortSignal): Verdict | Promise<Verdict>
}

type Verdict = User | false | null | undefined

export interface User {
  /** The user's id at the provider, which never changes. */
  readonly subject: string | number
  /** What `identity.claims` gets, up to 800 bytes. */
  readonly claims?: Readonly<Record<string, unknown>>
  /**
   * An anonymous user is a guest.
   *
   * So are the anonymous users of Firebase and Supabase. Their first login adopts that guest: in the same browser, or
   * anywhere if the provider keeps their id. An account that an earlier release has made for an anonymous user stays
   * with that id, even with `guests: false`. Its identity has `hasLogin`.
   */
  readonly isAnonymous?: boolean
}
