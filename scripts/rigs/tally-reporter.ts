/** Ends a run with the reasons for skipped tests, and with the line `tests: N passed, N failed, N skipped` for `.ci/run`. */
import type { Reporter, TestCase, TestModule } from 'vitest/node'

/** Vitest also calls a test skipped if it belongs to another suite. */
const isFilteredOut = ({ tags, project }: TestCase) => tags.includes('long') && project.config.env.FULL_ROUNDS === 'no'

export default class TallyReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[], unhandledErrors: readonly unknown[]): void {
    const counts = { passed: 0, failed: unhandledErrors.length, skipped: 0 }
    const reasons = new Map<string, number>()
    for (const module of modules) {
      const failedBefore = counts.failed
      for (const test of module.children.allTests()) {
        const result = test.result()
        if (result.state === 'passed' || result.state === 'failed') counts[result.state]++
        else if (!isFilteredOut(test)) {
          counts.skipped++
          const reason = (result.state === 'skipped' && result.note) || `in ${module.relativeModuleId}`
          reasons.set(reason, (reasons.get(reason) ?? 0) + 1)
        }
      }
      // An import or a hook has thrown.
      if (module.state() === 'failed' && counts.failed === failedBefore) counts.failed++
    }
    for (const [reason, count] of reasons) console.log(`${count} skipped: ${reason}`)
    console.log(`tests: ${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`)
  }
}
