/** In a page of a dev server, says why the keys do nothing. `tickmesh check` cannot, because it never runs the page. */
import type { CompiledGame } from '@tickmesh/shared/internal'
import type { ClientHost } from '../platform/client-host.ts'
import type { JoinedRoom, RoomObserver } from './joined-room.ts'
import { staleListenerDetector } from './stale-listener-detector.ts'

type Values = Readonly<Record<string, unknown>>
type Keys = Pick<EventTarget, 'addEventListener'>
type Owned = Readonly<Record<string, Iterable<{ readonly owner: number }>>>

/** A page may load pictures after it has joined, and a match may begin with a countdown. */
const PATIENCE_MS = 5_000
/** The server's answer to a key has arrived after this time. */
const HELD_MS = 500
/** No player presses so often in a row, with so little time between. */
const HELD_PRESS = { samples: 4, gapMs: 60 }
const STEERING_KEY = /^(Arrow|Key[WASD])/

export function diagnoseInput(
  game: CompiledGame,
  room: JoinedRoom,
  hasSample: boolean,
  host: ClientHost,
  keys?: Keys,
): void {
  const said = new Set<string>()
  const warn = (problem: string): void => {
    if (!said.has(problem) && room.open) host.warn?.(problem)
    said.add(problem)
  }
  const observePresses = pressObserver(game, warn)
  const { accumulator } = room.client
  let firstHeldInputs: string | undefined
  let hasInput = false
  accumulator.observer = {
    afterTake(sample) {
      observePresses(sample, host.now())
      firstHeldInputs ??= accumulator.held.join()
      hasInput ||= accumulator.held.join() !== firstHeldInputs || accumulator.pressStamp() !== undefined
    },
  }
  room.observers.push(staleListenerDetector(game, host), playersObserver(warn), {
    onCall(call) {
      hasInput ||= call === 'press'
    },
  })
  const patientUntilMs = host.now() + PATIENCE_MS
  const stopWaiting = host.at(patientUntilMs, () => {
    if (!hasSample && game.levels.length > 0)
      warn(
        `this client never sets the input "${game.levels[0]?.name}". Join with the option sample: () => ({ ${game.levels[0]?.name} }).`,
      )
    if (room.protocol.loop.frameListeners.size === 0 && game.entities.length > 0)
      warn('this client joined, but draws nothing. Draw the entities in room.onFrame((view) => { … }).')
  })
  const ownEntities = () =>
    JSON.stringify(
      game.entities.flatMap(({ name, grid }) =>
        grid ? [] : [...((room.debug.server as Owned)[name] ?? [])].filter(({ owner }) => owner === room.seat),
      ),
    )
  let firstOwn: string | undefined
  let hasReacted = false
  let stopHolding = () => {}
  const onKey = (event: Event): void => {
    const { type, code, repeat, target } = event as KeyboardEvent
    if (repeat || hasReacted || !STEERING_KEY.test(code) || (target !== null && 'value' in target)) return
    stopHolding()
    if (type === 'keyup') return
    firstOwn ??= ownEntities()
    stopHolding = host.at(host.now() + HELD_MS, () => {
      // The game's own step may read inputs without any owner.
      hasReacted = hasInput && (ownEntities() !== firstOwn || game.step !== undefined)
      if (hasReacted || host.isAway() || host.now() < patientUntilMs) return
      if (!hasInput)
        warn(
          'a key is held, but no input has ever changed. Read the keys inside `sample`, each time that it is called.',
        )
      else if (firstOwn === '[]')
        warn(
          'a key is held, but no entity belongs to this player. In onJoin, call room.spawn(type, { owner: player.seat }).',
        )
      else warn("a key is held, but this player's entities have never changed. `npx tickmesh check` says why.")
    })
  }
  const listening = new AbortController()
  if (game.levels.length > 0)
    for (const type of ['keydown', 'keyup'])
      keys?.addEventListener(type, onKey, { capture: true, signal: listening.signal })
  room.onClose(() => {
    listening.abort()
    stopWaiting()
    stopHolding()
  })
}

/** In JavaScript, `room.players[seat]` is undefined without an error. */
function playersObserver(warn: (problem: string) => void): RoomObserver {
  const get = () =>
    warn('room.players is a Map, so room.players[…] is undefined. Use room.players.get(seat), or its values().')
  return {
    onPlayersRead(players) {
      for (const seat of [0, ...players.keys()]) if (!(seat in players)) Object.defineProperty(players, seat, { get })
    },
  }
}

/** `sample` may return `true` for a press, but only once for each. */
function pressObserver({ presses }: CompiledGame, warn: (problem: string) => void) {
  const inRow = new Map<string, number>()
  let lastMs = 0
  return (sample: Values, nowMs: number): void => {
    if (nowMs - lastMs > HELD_PRESS.gapMs) inRow.clear()
    lastMs = nowMs
    for (const { name } of presses) {
      inRow.set(name, sample[name] === true ? (inRow.get(name) ?? 0) + 1 : 0)
      if (inRow.get(name) === HELD_PRESS.samples)
        warn(
          `"${name}" is a press(), but \`sample\` keeps returning true for it, so it fires in each tick. Move it to input.onPress('${name}', () => room.press('${name}')), or declare it as button().`,
        )
    }
  }
}
