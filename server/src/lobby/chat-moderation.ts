/** Lets the game's hook change or refuse chat lines. The lines of one client keep their order, and hold up no others. */
import { MAX_LOBBY_TEXT, safeLine } from '@tickmesh/shared/internal'
import { failureLine } from '../log/game-error-log-line.ts'
import type { Log } from '../log/log-line.ts'
import type { TickTimer } from '../tick/tick-timer.ts'
import type { SaidLine } from './chat-publisher.ts'
import type { LobbyClient } from './lobby-client.ts'
import type { ChatRequest, LobbyOptions } from './lobby-options.ts'

interface ChatParts {
  readonly hook: LobbyOptions['chat']
  readonly timer: TickTimer
  readonly log: Log
  /** `shown` is empty for a refused line. */
  publish(client: LobbyClient, line: SaidLine, shown: string): void
  onFailure(error: unknown): void
}

/** Together with the client's rate of lines, this bounds how many wait. */
const HOOK_MS = 3_000

export class ChatModeration {
  readonly #parts: ChatParts
  /** The newest waiting line of each client, by its id, which outlasts a connection. */
  readonly #newest = new Map<string, Promise<void>>()

  constructor(parts: ChatParts) {
    this.#parts = parts
  }

  say(client: LobbyClient, line: SaidLine): void {
    const { hook, publish, onFailure } = this.#parts
    const { id, name, identity, address = '' } = client.about
    const { channel } = line
    const text = safeLine(line.text)
    if (hook === undefined || text === '') return publish(client, line, text)
    const said = Promise.all([this.#ask({ text, channel, name, identity, address }), this.#newest.get(id)])
      .then(([shown]) => {
        if (this.#newest.get(id) === said) this.#newest.delete(id)
        if (!client.isBanned) publish(client, line, shown)
      })
      .catch(onFailure)
    this.#newest.set(id, said)
  }

  /** Resolves to the text to show, which is empty for a refused line. */
  async #ask(line: ChatRequest): Promise<string> {
    const { hook, timer, log } = this.#parts
    const { promise: tooLate, reject } = Promise.withResolvers<never>()
    const cancel = timer.wakeAt(timer.nowMs() + HOOK_MS, () => reject(new Error(`it took longer than ${HOOK_MS} ms.`)))
    try {
      const answer = await Promise.race([hook?.(line), tooLate])
      if (answer === false) return ''
      if (typeof answer !== 'string') throw new Error(`it returned ${answer}. Return a string or false.`)
      return safeLine(answer.slice(0, MAX_LOBBY_TEXT).replace(/\p{Cs}/gu, ''))
    } catch (error) {
      log(failureLine('chat-hook-failed', 'a chat line was refused, because the hook lobby.chat failed', error, {}))
      return ''
    } finally {
      cancel()
    }
  }
}
