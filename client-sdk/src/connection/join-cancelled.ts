import { NetError } from '@tickmesh/shared'

export function joinCancelled(): NetError {
  return new NetError('LEFT', 'joining was cancelled by `signal`. Join again with a new one.', '')
}
