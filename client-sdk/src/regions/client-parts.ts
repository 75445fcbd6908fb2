/**
 * The parts of the client that the code for regions gets passed in. That code is loaded on demand. If it imported them,
 * bundlers would move them into a chunk of their own, and games without regions would download more.
 */
import { decodeControl, packControl } from '@tickmesh/shared/internal'
import { realHost } from '../browser/real-host.ts'
import { dial } from '../connection/dial.ts'
import { serverUrl } from '../connection/server-url.ts'
import { atOrAbort } from '../platform/at-or-abort.ts'
import { keeperOf } from '../session/guest-keeper.ts'
import { isSeatKept } from '../session/saved-session.ts'
import { VISITORS } from '../session/take-seat.ts'

export const CLIENT_PARTS = {
  atOrAbort,
  decodeControl,
  packControl,
  dial,
  serverUrl,
  VISITORS,
  realHost,
  keeperOf,
  isSeatKept,
}

export type ClientParts = typeof CLIENT_PARTS
