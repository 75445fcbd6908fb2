/** Decides which guest a client is. */
import type { ClientHost, GuestSecretStore } from '../platform/client-host.ts'
import { type LocalPlayer, playerSuffix } from './local-player.ts'

/**
 * `urls` are those that the author named, never those of a redirect: a server must not choose whose secret it gets or
 * replaces. Without a page, each client is a guest of its own.
 */
export function guestSecretStoreOf(
  { page }: ClientHost,
  urls: readonly string[],
  options: LocalPlayer & { readonly guest?: string | undefined },
): GuestSecretStore {
  const { guest } = options
  return (guest ? undefined : page?.guest?.(urls, playerSuffix(options))) ?? { secret: guest ?? '' }
}
