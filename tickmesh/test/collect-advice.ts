import { listenToAdvice } from '@tickmesh/shared/internal'
import { onTestFinished } from 'vitest'

/** Returns a list that gets each warning until the test ends. */
export function collectAdvice(): string[] {
  const warnings: string[] = []
  onTestFinished(listenToAdvice(({ problem, remedy }) => warnings.push(`${problem} ${remedy}`)))
  return warnings
}
