/** What `watchable()` returns. */
export interface WatchDeclaration {
  readonly maxMsAgo: number
  /** @internal The class `KillCamPlayback`. Its type would make an import cycle here. */
  readonly Screen: object
  /** @internal The class `KillCamSmoothing`, which an offline game without kill cams then does not load. */
  readonly Smoothing: object
}
