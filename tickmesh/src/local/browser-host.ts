import type { ClientHost } from '@tickmesh/client'
import { realHost } from '@tickmesh/client/internal'
import { realTime } from '../platform/real-time.ts'

/**
 * What the clients of players need from the page. Unlike a client of a real server, they do not leave the room when the
 * page is left: the room ends with the page, or continues when the browser brings the page back.
 */
export function pageHost(): ClientHost {
  return { ...realHost(), ...realTime, page: undefined }
}
