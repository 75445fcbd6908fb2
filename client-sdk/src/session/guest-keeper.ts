/** Decides which guest a client is. */
import type { ClientHost, GuestKeeper } from '../platform/client-host.ts'

/**
 * `urls` are those that the author named, never those of a redirect: a server must not choose whose secret it gets or
 * replaces. Without a page, each client is a guest of its own.
 */
export function keeperOf({ page }: ClientHost, urls: readonly string[], given: string | undefined): GuestKeeper {
  return (given ? undefined : page?.guest?.(urls)) ?? { secret: given ?? '' }
}
