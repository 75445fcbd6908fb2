/** What `#check-options` is in production pages. Bundlers remove the calls of empty functions. */
export function checkOptions(): void {}

export function keepUnknownOptions(): void {}

export function checkStepOptions(): void {}

export function checkKeyCode(): void {}

export function adviceForKey(): undefined {}

export function checkNamesOf(): void {}

export function listenToAdvice(): () => void {
  return advise
}

export function advise(): void {}

export function nameHabits(): void {}

export function unknownOptions(): never[] {
  return []
}
