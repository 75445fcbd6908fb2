/** Totals of what happened in rooms. They include players who left and rooms that ended, so metrics never decrease. */

export type GameplayCounters = ReturnType<typeof zeroGameplayCounters>

export function zeroGameplayCounters() {
  return {
    framesSent: 0,
    framesSkipped: 0,
    /** Bytes of all snapshot messages that were sent. */
    bytesSent: 0,
    bodiesEncoded: 0,
    skippedTicks: 0,
    lateInputs: 0,
    corrections: 0,
    ignoredInputs: 0,
    refusedPresses: 0,
    clampedStamps: 0,
    droppedEvents: 0,
    droppedCommands: 0,
    overflows: 0,
  }
}
