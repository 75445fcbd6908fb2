/** An account is a hash, so it reveals nothing of its guest secret. It is the same with and without a database. */
import { NetError } from '@tickmesh/shared'

const ACCOUNT_BYTES = 16
const MIN_SECRET_LENGTH = 16

/** Because of `kind`, no guest secret gives the account that was made for a login. */
export function hashedAccount(
  hashOf: (secret: string) => Uint8Array,
  kind: 'guest' | 'login' | 'join' | 'kick',
  text: string,
): string {
  const hash = hashOf(`${kind} ${text}`).subarray(-ACCOUNT_BYTES)
  return Array.from(hash, (byte) => byte.toString(16).padStart(2, '0')).join('')
}

export function refuseWeakSecret(secret: string | undefined, development = false): void {
  if (!secret || secret.length >= MIN_SECRET_LENGTH || development) return
  const remedy = `Use at least ${MIN_SECRET_LENGTH} random characters.`
  throw new NetError('UNAUTHENTICATED', 'the guest secret is easy to guess.', remedy)
}
