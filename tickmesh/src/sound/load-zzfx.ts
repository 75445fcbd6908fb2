/** Loads ZzFX for the first sound. A static import would make an AudioContext, and throw where there is none. */
/// <reference path="./zzfx.d.ts" />
import { audioContext } from './audio-context.ts'

type Zzfx = typeof import('zzfx').ZZFX
type Sound = (zzfx: Zzfx) => void

/** A sound waits this long for ZzFX to load and for the context to start. Later it would not fit the picture. */
const WAIT_MS = 500
/** If more sounds wait, the oldest is dropped. */
const MAX_WAITING = 4

let zzfx: Zzfx | undefined
let isWanted = false
const waiting: { readonly sound: Sound; readonly untilMs: number }[] = []

export function withZzfx(sound: Sound): void {
  const context = audioContext()
  if (context === undefined) return
  if (waiting.push({ sound, untilMs: performance.now() + WAIT_MS }) > MAX_WAITING) waiting.shift()
  if (!isWanted) void load(context)
  isWanted = true
  playWaiting(context)
}

async function load(context: AudioContext): Promise<void> {
  const { ZZFX } = await import('zzfx').catch(() => ({ ZZFX: undefined }))
  // The download fails while the server restarts. The next sound asks again.
  isWanted = ZZFX !== undefined
  if (ZZFX === undefined) return
  // ZzFX has made a context of its own. A page needs only one.
  void ZZFX.audioContext.close()
  ZZFX.audioContext = context
  zzfx = ZZFX
  context.addEventListener('statechange', () => playWaiting(context))
  playWaiting(context)
}

function playWaiting(context: AudioContext): void {
  if (zzfx === undefined || context.state !== 'running') return
  for (const { sound, untilMs } of waiting.splice(0)) if (performance.now() <= untilMs) sound(zzfx)
}
