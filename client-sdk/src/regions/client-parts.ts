/**
 * The parts of the client that the code for regions gets passed in. That code is loaded on demand. If it imported them,
 * bundlers would move them into a chunk of their own, and games without regions would download more.
 */
import { decodeControl, packControl } from '@tickmesh/shared/internal'
import { atOrAbort } from '../at-or-abort.ts'
import { dial } from '../connection/dial.ts'
import { serverUrl } from '../connection/server-url.ts'
import { VISITORS } from '../lobby/take-seat.ts'
import { realHost } from '../real-host.ts'
import { keeperOf } from '../session/guest-keeper.ts'
import { isSeatKept } from '../session/saved-session.ts'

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
