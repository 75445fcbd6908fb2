/**
 * The parts of the client that the code for regions gets passed in. That code is loaded on demand. If it imported them,
 * bundlers would move them into a chunk of their own, and games without regions would download more.
 */
import { NetError } from '@tickmesh/shared'
import { decodeControl, packControl } from '@tickmesh/shared/internal'
import { realHost } from '../browser/system-host.ts'
import { dial } from '../connection/dial.ts'
import { serverUrl } from '../connection/server-url.ts'
import { atOrAbort } from '../platform/abortable-timer.ts'
import { guestSecretStoreOf } from '../session/guest-identity.ts'
import { VISITORS } from '../session/join-reservation.ts'
import { isSeatKept } from '../session/saved-session.ts'

export const CLIENT_PARTS = {
  NetError,
  atOrAbort,
  decodeControl,
  packControl,
  dial,
  serverUrl,
  VISITORS,
  realHost,
  keeperOf: guestSecretStoreOf,
  isSeatKept,
}

export type ClientDependencies = typeof CLIENT_PARTS
