/** What the bench needs from a framework's client. Each framework's module exports `fillRoom`. */

export type ChatName = 'village' | 'wolves'

/** What a player's screen can show. */
export interface Screen {
  readonly phase: string
  readonly winner: string
  /** How many players are ready. */
  readonly ready: number
  readonly cast: readonly {
    readonly name: string
    readonly isAlive: boolean
    readonly role: string | null
    readonly choice: number
  }[]
  readonly chats: Readonly<Record<ChatName, readonly { readonly from: string; readonly text: string }[]>>
}

export interface CardsClient {
  readonly name: string
  screen(): Screen
  onChange(listener: () => void): void
  ready(): void
  /** `target` is an index in the cast. */
  choose(target: number): void
  say(chat: ChatName, text: string): void
}

/** Creates a room, and joins it once for each name. `onEnd` is called when a connection breaks. */
export type FillRoom = (
  port: number,
  number: number,
  names: readonly string[],
  onEnd: (why: string) => void,
) => Promise<CardsClient[]>
