/** The keys of the scrubber. The game does not get them, and a text field of the page keeps its keys. */
import type { SeekableRoom } from './seek-bar.ts'

export const SPEEDS: readonly number[] = [0.25, 0.5, 1, 2, 4, 8]
export const KEYS_TEXT = 'Space: play or pause\n← →: 5 seconds\n, .: one tick\n[ ]: speed\nHome, End: the ends'

const SKIP_SECONDS = 5

export function togglePlaying(room: SeekableRoom): void {
  if (room.playing) room.pause()
  else room.play()
}

export function listenToKeys(room: SeekableRoom, signal: AbortSignal): void {
  const skipTicks = SKIP_SECONDS * room.journal.game.tickRate
  const nudge = (ticks: number) => {
    room.pause()
    room.seek(Math.round(room.position) + ticks)
  }
  const useSpeed = (speed = room.speed) => {
    room.speed = speed
  }
  const actions: Readonly<Record<string, () => void>> = {
    Space: () => togglePlaying(room),
    ArrowLeft: () => room.seek(room.position - skipTicks),
    ArrowRight: () => room.seek(room.position + skipTicks),
    Comma: () => nudge(-1),
    Period: () => nudge(1),
    BracketLeft: () => useSpeed(SPEEDS.filter((speed) => speed < room.speed).pop()),
    BracketRight: () => useSpeed(SPEEDS.find((speed) => speed > room.speed)),
    Home: () => room.seek(room.firstTick),
    End: () => room.seek(room.lastTick),
  }
  const keyDown = (event: KeyboardEvent) => {
    const action = actions[event.code]
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey || isForControl(event)) return
    event.preventDefault()
    event.stopPropagation()
    action()
  }
  addEventListener('keydown', keyDown, { capture: true, signal })
}

function isForControl(event: KeyboardEvent): boolean {
  const [target] = event.composedPath()
  if (!(target instanceof HTMLElement)) return false
  if (target.isContentEditable || target.matches('input, textarea, select')) return true
  // Space presses a button of the scrubber that the viewer has reached with Tab.
  return event.code === 'Space' && target.matches('button') && event.target !== target
}
