/**
 * Sends chat lines to the clients that listen to a channel. Each client gets each line once. A line may arrive late:
 * the client sorts it in before newer ones.
 */
import type { LobbyLine } from '@tickmesh/shared'
import { LobbyClient } from './lobby-client.ts'
import type { ChatLine, LobbyApi } from './state/lobby-api.ts'

const MAX_CHANNELS = 16

/**
 * The most chat lines in one message. A line takes at most 1 KB, so a message stays below half the size that clients
 * accept.
 */
const MAX_AT_ONCE = 100

interface Feed {
  readonly listeners: Set<LobbyClient>
  /** Keys or ids of the chat lines that all listeners have received. */
  told: ReadonlySet<string>
}

export class ChatFeeds {
  private readonly feeds = new Map<string, Feed>()

  /** Sends the newest lines of a channel to a client, and from now on every new one. */
  listen(client: LobbyClient, channel: string, lobby: LobbyApi | undefined): void {
    if (client.channels.has(channel) || client.channels.size >= MAX_CHANNELS) return
    client.channels.add(channel)
    const feed = this.feeds.getOrInsert(channel, { listeners: new Set(), told: new Set() })
    this.reportChanges(channel, feed, lobby)
    feed.listeners.add(client)
    sendLines([client], channel, lobby?.lines(channel) ?? [])
  }

  drop(client: LobbyClient): void {
    for (const channel of client.channels) {
      const feed = this.feeds.get(channel)
      feed?.listeners.delete(client)
      if (feed?.listeners.size === 0) this.feeds.delete(channel)
    }
  }

  update(lobby: LobbyApi | undefined): void {
    for (const [channel, feed] of this.feeds) this.reportChanges(channel, feed, lobby)
  }

  private reportChanges(channel: string, feed: Feed, lobby: LobbyApi | undefined): void {
    const lines = lobby?.lines(channel) ?? []
    const news = lines.filter(({ id, key = id }) => !feed.told.has(key))
    if (news.length === 0) return
    feed.told = new Set(lines.map(({ id, key = id }) => key))
    sendLines(feed.listeners, channel, news)
  }
}

function sendLines(listeners: Iterable<LobbyClient>, channel: string, lines: readonly ChatLine[]): void {
  for (let from = 0; from < lines.length; from += MAX_AT_ONCE) {
    const some = lines.slice(from, from + MAX_AT_ONCE).map(lineOf)
    LobbyClient.sendToAll(listeners, { t: 'lines', channel, lines: some })
  }
}

function lineOf({ id, key, from, text, atMs }: ChatLine): LobbyLine {
  return { id, ...(key !== undefined && { key }), from, text, atMs }
}
