/** `scrubber`: the controls of a replay, in a bar at the bottom of the page. */
import { JournalError, NetError, type Shape } from '@tickmesh/shared'
import { checkOptions, messageOf } from '@tickmesh/shared/internal'
import { BackgroundRecordingIndexer, type Marks } from './background-recording-indexer.ts'
import { PlayerPicker } from './player-picker.ts'
import type { ReplayRoom } from './replay-room.ts'
import { addBar, button, element, setText } from './scrubber-elements.ts'
import { KEYS_TEXT, listenToKeys, SPEEDS, togglePlaying } from './scrubber-keys.ts'
import { SeekBar } from './seek-bar.ts'

export interface ScrubberOptions<S extends Shape> {
  /**
   * Marks events on the timeline. To find them, the scrubber resimulates the whole recording in the background, and
   * reports whether every tick matches the recording.
   *
   *     marks: { goal: ({ team }) => ({ title: `Goal for ${team}`, color: team }) }
   */
  readonly marks?: Marks<S>
  /** False hides the player list, for a client that controls its own camera. */
  readonly seats?: boolean
}

export interface Scrubber {
  /** A `<tickmesh-scrubber>`, which the page's CSS can move. */
  readonly element: HTMLElement
  /** With `marks`, the last tick verified against the recording so far. Without `marks`, the first tick. */
  readonly checkedTick: number
  /** Removes the bar and its keyboard shortcuts. Leaving the room does this too. */
  remove(): void
}

/** How much of each display frame may go into the search for marks. */
const SURVEY_MS = 5

/**
 * Adds playback controls to the page: pause, seek, speed, and the player to follow. Keys: Space, the left and right
 * arrows (5 s), comma and period (one tick), `[` and `]` (speed), Home and End.
 *
 *     scrubber(await playRecording(game, file))
 */
export function scrubber<S extends Shape>(room: ReplayRoom<S>, options: ScrubberOptions<S> = {}): Scrubber {
  checkOptions('scrubber', options)
  const { marks, seats = true } = options
  const survey = marks && new BackgroundRecordingIndexer(room.journal, marks)
  const track = new SeekBar(room)
  const choice = new PlayerPicker(room)
  const time = element('span', 'time')
  const status = element('div', 'status')
  const play = button('play', '', () => togglePlaying(room))
  const skip = button('skip', 'Skip the wait', () => room.seek(track.restEnd ?? room.position))
  const speeds = SPEEDS.map((speed) =>
    button('', `${speed}×`, () => {
      room.speed = speed
    }),
  )
  const fold = button('fold', 'Hide', () => setText(fold, bar.classList.toggle('small') ? 'Replay' : 'Hide'))
  const bar = addBar(play, time, track.root, skip, element('div', 'speeds', ...speeds), choice.root, fold, status)
  play.title = KEYS_TEXT
  skip.title = 'The room was idle here. Nothing happens.'
  choice.root.hidden = !seats

  function update(): void {
    const untilMs = performance.now() + SURVEY_MS
    survey?.run(
      () => performance.now() > untilMs,
      (tick, mark) => track.addMark(tick, mark),
    )
    track.update()
    play.classList.toggle('playing', room.playing)
    play.setAttribute('aria-label', room.playing ? 'Pause' : 'Play')
    setText(time, `${track.timeOf(room.position)} / ${track.timeOf(room.lastTick)}`)
    skip.hidden = track.restEnd === undefined
    for (const [index, each] of speeds.entries()) each.classList.toggle('chosen', SPEEDS[index] === room.speed)
    const error = room.error ?? survey?.error
    if (error instanceof JournalError && error.tick >= 0) track.markFailure(error.tick)
    status.classList.toggle('failed', error !== undefined)
    setText(status, error === undefined ? progressText(room, survey) : problemText(error))
  }

  const keys = new AbortController()
  listenToKeys(room, keys.signal)
  const stops = [room.onFrame(update), room.onAttributes(() => choice.update()), room.onClose(remove)]
  function remove(): void {
    keys.abort()
    for (const stop of stops) stop()
    bar.remove()
  }
  choice.update()
  update()
  return {
    element: bar,
    remove,
    get checkedTick() {
      return survey?.checkedTick ?? room.firstTick
    },
  }
}

export function problemText(error: unknown): string {
  return error instanceof NetError ? error.text : messageOf(error)
}

function progressText<S extends Shape>(
  { journal }: ReplayRoom<S>,
  backgroundRecordingIndexer: BackgroundRecordingIndexer<S> | undefined,
): string {
  const cut = journal.endReason === undefined ? 'The end of the file is missing.' : ''
  if (backgroundRecordingIndexer === undefined) return cut
  const checked = backgroundRecordingIndexer.checkedTick - journal.firstTick
  const percent = Math.floor((100 * checked) / Math.max(1, journal.lastTick - journal.firstTick))
  return `${backgroundRecordingIndexer.isDone ? `${checked} ticks checked, all equal.` : `Checking: ${percent} % equal so far.`} ${cut}`.trim()
}
