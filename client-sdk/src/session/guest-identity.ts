/** Decides which guest a client is. */
import type { ClientHost, GuestSecretStore } from '../platform/client-host.ts'

/**
 * `urls` are those that the author named, never those of a redirect: a server must not choose whose secret it gets or
 * replaces. Without a page, each client is a guest of its own.
 */
export function guestSecretStoreOf(
  { page }: ClientHost,
  urls: readonly string[],
  given: string | undefined,
): GuestSecretStore {
  return (given ? undefined : page?.guest?.(urls)) ?? { secret: given ?? '' }
}
