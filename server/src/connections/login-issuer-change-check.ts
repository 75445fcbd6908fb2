/** Notices that an issuer has changed, before its users get new, empty accounts. */
import { NetError } from '@tickmesh/shared'
import type { Log } from '../log/log-line.ts'
import type { LoginCheck } from '../store/account-resolver.ts'
import { badOption } from './login-keys.ts'
import type { LoginProvider } from './login-options.ts'

/** Rejects with NOT_READY while the database is away. */
export type ReadIssuers = () => Promise<readonly string[]>

/** Throws BAD_ARGUMENT. If the database is away, the server starts, and logins wait until the comparison has passed. */
export async function withKnownIssuers(
  check: LoginCheck,
  providers: readonly LoginProvider[],
  read: ReadIssuers,
  log: Log,
): Promise<LoginCheck> {
  let hasPassed = false
  const pass = async (): Promise<void> => {
    const doubt = compare(providers, await read())
    if (doubt !== undefined && !hasPassed) log({ level: 'warn', event: 'login-issuer-unknown', message: doubt })
    hasPassed = true
  }
  const isAway = (error: unknown): boolean => error instanceof NetError && error.code === 'NOT_READY'
  await pass().catch((error: unknown) => isAway(error) || Promise.reject(error))
  const refuse = (error: NetError): never => {
    if (isAway(error)) throw error
    log({ level: 'error', event: 'login-issuer-unknown', message: `logins are refused, because ${error.text}` })
    throw new NetError('INTERNAL', "the server's settings for logins are wrong.", 'Try again later.')
  }
  return {
    ...check,
    async verify(token) {
      if (!hasPassed) await pass().catch(refuse)
      return check.verify(token)
    },
  }
}

/** Throws if one issuer has gone and another is new. Returns a warning if an issuer has only gone. */
function compare(providers: readonly LoginProvider[], stored: readonly string[]): string | undefined {
  const used = providers.map(({ issuer, storedAs = issuer }) => storedAs)
  const ignored = providers.flatMap(({ ignoredIssuers = [] }) => ignoredIssuers)
  const gone = stored.filter((issuer) => !used.includes(issuer) && !ignored.includes(issuer))
  if (gone.length === 0) return undefined
  const added = used.find((issuer) => !stored.includes(issuer))
  const problem = `lacks the issuer "${gone.join('" and "')}", whose users have accounts in the database.`
  const all = [...ignored, ...gone]
  const ignore = `ignoredIssuers: ${JSON.stringify(all)} (--logins-ignored-issuers ${all.join()})`
  if (added === undefined) return `the option logins ${problem} They cannot log in. If you want that, set ${ignore}.`
  throw badOption(
    `${problem} Users of "${added}" would get empty ones.`,
    `If they are the same users with the same ids, give the new provider storedAs: "${gone[0]}" (--logins-stored-as ${gone[0]}). Otherwise give it ${ignore}.`,
  )
}
