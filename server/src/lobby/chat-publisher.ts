/**
 * Publishes chat lines, and confirms each to its sender once a second shard has it. Until then, the client sends the line
 * again on every new connection, so neither a drain nor a crash loses it.
 */
import type { LobbyClient } from './lobby-client.ts'
import type { LobbyApi } from './state/lobby-api.ts'

export interface SaidLine {
  readonly channel: string
  /** What the client has typed. */
  readonly text: string
  /** The client's number for the line. */
  readonly n: number
}

interface Unconfirmed {
  readonly line: SaidLine
  readonly shown: string
  /** The lobby that has the line. A shard that joins the cluster again gets a new one. */
  published?: { readonly lobby: LobbyApi; isShared(): boolean }
}

/** Our client keeps at most five lines unconfirmed. Lines above this limit are refused. */
const MAX_UNCONFIRMED = 16

export class ChatPublisher {
  readonly #unconfirmed = new Map<LobbyClient, Unconfirmed[]>()

  /** `shown` is the text after moderation, or empty if the line is refused. */
  add(client: LobbyClient, line: SaidLine, shown: string, lobby: LobbyApi | undefined): void {
    const waiting = this.#unconfirmed.get(client) ?? []
    // A hook against spam may refuse a repeated line, which the other players have already read.
    const isRefused = shown === '' && !hasLine(lobby, client, line)
    if (isRefused || waiting.length >= MAX_UNCONFIRMED) return client.sendMessage({ t: 'unsaid', ...line })
    this.#unconfirmed.set(client, [...waiting, { line, shown }])
    this.#advance(client, lobby)
  }

  update(lobby: LobbyApi | undefined): void {
    for (const client of this.#unconfirmed.keys()) this.#advance(client, lobby)
  }

  #advance(client: LobbyClient, lobby: LobbyApi | undefined): void {
    const waiting = (this.#unconfirmed.get(client) ?? []).filter((each) => !(lobby && isSettled(client, each, lobby)))
    if (waiting.length > 0 && !client.isGone) this.#unconfirmed.set(client, waiting)
    else this.#unconfirmed.delete(client)
  }
}

/** Publishes the line if this lobby lacks it, and confirms it if it is safe. */
function isSettled(client: LobbyClient, waiting: Unconfirmed, lobby: LobbyApi): boolean {
  const { line, shown } = waiting
  if (waiting.published?.lobby !== lobby) {
    if (shown !== '' && !hasLine(lobby, client, line))
      lobby.say(line.channel, client.about.name, shown, keyOf(client, line))
    waiting.published = { lobby, isShared: lobby.watchSharing() }
  }
  if (!waiting.published.isShared()) return false
  client.sendMessage({ t: 'said', n: line.n })
  return true
}

function hasLine(lobby: LobbyApi | undefined, client: LobbyClient, line: SaidLine): boolean {
  const key = keyOf(client, line)
  return lobby?.lines(line.channel).some((other) => other.key === key) === true
}

/** A client's id follows from its secret, so no client can suppress the lines of another. */
function keyOf(client: LobbyClient, { n }: SaidLine): string {
  return `${client.about.id}:${n}`
}
