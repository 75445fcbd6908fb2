/** `lobby`: connects to a lobby with the real clock and sockets. */
import { type CloseReason, type Game, type LobbyFilter, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions, LOBBY_LISTS, PROTOCOL_VERSION } from '@tickmesh/shared/internal'
import type { Regions } from '../api/regions-api.ts'
import { realHost } from '../browser/system-host.ts'
import { wasReloaded } from '../browser/was-reloaded.ts'
import { withRefusalReason } from '../connection/refusal-reason.ts'
import { serverUrl } from '../connection/server-url.ts'
import type { Dial } from '../join/join.ts'
import type { ClientHost, ClientPage, GuestSecretStore } from '../platform/client-host.ts'
import { CLIENT_PARTS } from '../regions/injected-client-functions.ts'
import { guestSecretStoreOf } from '../session/guest-identity.ts'
import { SavedSession } from '../session/saved-session.ts'
import { isVersionMismatch } from '../session/version-mismatch.ts'
import { JoinedLobby } from './joined-lobby.ts'
import type { Lobby, LobbyOptions } from './lobby-api.ts'
import { QuickMatchResume } from './quick-match-resume.ts'

const DEFAULT_TIMEOUT_MS = 15_000
/** For this long, a party keeps a member whose page is being reloaded. */
const AWAY_MS = 30_000
const CANCELLED: CloseReason = {
  code: 'LEFT',
  message: 'lobby() was cancelled by `signal`. Call it again with a new one.',
}

/**
 * Connects to the lobby of a server or cluster: a live list of rooms, with matchmaking, parties and chat. `urls` is the
 * URL of the server, as for `join`, or the URLs of several shards; if one fails, the next is tried. With a list of
 * regions, the client enters the nearest one that is neither down nor full. Resolves when the list of rooms has
 * arrived. Rejects with a NetError, such as CONNECT_FAILED, TIMED_OUT, UNAUTHENTICATED,
 * SCHEMA_MISMATCH, or BAD_STATE if the server has no lobby: see the option `lobby` of `serve`.
 *
 *     const visit = await lobby(game, '/tickmesh', { name: 'Ada' })
 *     const room = await join(game, await visit.quickMatch({ attributes: { mode: 'duel' } }))
 */
export async function lobby<S extends Shape>(
  game: Game<S>,
  urls: string | readonly string[] | Regions,
  options: LobbyOptions = {},
): Promise<Lobby> {
  const enter = (given: readonly string[], asked: LobbyOptions, keeper?: GuestSecretStore): Promise<Lobby> => {
    const full = given.map((url) => serverUrl(url))
    const host = { ...realHost(), wasReloaded: wasReloaded(), keeper }
    return withRefusalReason((open) => lobbyOver(game, full, asked, host, open))
  }
  if (typeof urls === 'string') return enter([urls], options)
  if (isList(urls)) return enter(urls, options)
  return (await import('./regional-lobby.ts')).lobbyInRegions(urls, options, enter, CLIENT_PARTS)
}

const isList: (urls: unknown) => urls is readonly string[] = Array.isArray

/** @internal Like `lobby`, with a clock and links of your own. For tests. */
export async function lobbyOver<S extends Shape>(
  game: Game<S>,
  urls: readonly string[],
  options: LobbyOptions,
  host: ClientHost & { readonly wasReloaded?: boolean; readonly keeper?: GuestSecretStore | undefined },
  open: Dial,
): Promise<Lobby> {
  checkOptions('lobby', options)
  const { signal, timeoutMs = DEFAULT_TIMEOUT_MS, filter = {}, lists, name, auth, onRetry } = options
  if (urls.length === 0)
    throw new NetError('BAD_ARGUMENT', 'lobby() got no URL.', 'Pass the URL of at least one shard.')
  if (lists !== undefined && !(Array.isArray(lists) && lists.every((list) => LOBBY_LISTS.includes(list))))
    throw new NetError(
      'BAD_ARGUMENT',
      `lobby() got the lists ${JSON.stringify(lists)}.`,
      `Pass an array with any of ${LOBBY_LISTS.join(', ')}.`,
    )
  if (signal?.aborted === true) throw new NetError(CANCELLED.code, CANCELLED.message, '')
  const about = { t: 'lobby', protocol: PROTOCOL_VERSION, game: game.id, schema: game.schemaHash >>> 0 }
  const keeper = host.keeper ?? guestSecretStoreOf(host, urls, options)
  const hello = async (shown: LobbyFilter, resume: string): Promise<object> => {
    const credential = typeof auth === 'function' ? await auth() : auth
    return {
      ...about,
      ...(game.build && { build: game.build }),
      filter: shown,
      ...(lists && { lists }),
      resume,
      guest: keeper.secret,
      ...(name === undefined ? {} : { name }),
      ...(credential === undefined ? {} : { auth: credential }),
    }
  }
  let url = ''
  let dialled = 0
  const { page } = host
  const saved = page && new SavedSession(page, `lobby ${game.id}`)
  const before = saved?.take()
  const live = new JoinedLobby({
    host,
    filter,
    hello,
    visitor: { keeper, ...(auth === undefined ? {} : { auth }) },
    addresses: urls.length,
    url: () => url,
    resume: before?.secret ?? '',
    lastTicket: before?.room ?? '',
    lastMatch: page && new QuickMatchResume(page, game, host.wasReloaded === true),
    onRetry,
    dial: () => {
      url = urls[dialled++ % urls.length] ?? ''
      return open(url, { scheduler: host, timeoutMs })
    },
  })
  // If this call fails or is cancelled, the next one comes back as the same visitor.
  const succeeded = live.onClose(() => before && saved?.keep({ ...before, graceMs: AWAY_MS }))
  const cancel = host.at(host.now() + timeoutMs, () => {
    const { refusal } = live
    live.close(
      refusal === undefined
        ? { code: 'TIMED_OUT', message: `the lobby sent no list of rooms within ${timeoutMs} ms. Try again.` }
        : { ...refusal, message: `${refusal.message} The client retried for ${timeoutMs} ms.` },
    )
  })
  const abort = (): void => live.close(CANCELLED)
  signal?.addEventListener('abort', abort, { once: true })
  // The page may be reloaded again before the lobby is open.
  if (page !== undefined && saved !== undefined) followReload(page, live, saved)
  try {
    await live.start()
    succeeded()
  } finally {
    cancel()
    signal?.removeEventListener('abort', abort)
  }
  return live
}

/**
 * When the page is left, or refused for its version, saves who this visitor is, so that a reloaded page comes back as the
 * same one.
 */
function followReload(page: ClientPage, live: JoinedLobby, saved: SavedSession): void {
  const save = (): void => {
    const { resume: secret, lastTicket: room } = live
    if (secret !== '') saved.keep({ secret, graceMs: AWAY_MS, room, epoch: undefined, heard: 0, urls: [] })
  }
  const stopHide = page.onHide(save)
  const stopReturn = page.onReturn(() => saved.remove())
  live.onClose(({ code }) => {
    if (isVersionMismatch(code)) save()
    stopHide()
    stopReturn()
  })
}
