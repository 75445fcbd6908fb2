/** The times of one display frame. Those on the timeline are moments. */
export class RenderFrameTimes {
  /** What playback shows, and what the player's own bodies show. */
  past = 0
  present = 0
  /** The newest snapshot, and the newest tick whose inputs can no longer change. */
  known = 0
  settled = 0
  /** The time since the frame before. */
  seconds = 0
  /** False if the present has stood still in this time, because the server is silent or paused. */
  runs = true
  tickRate = 0
}
