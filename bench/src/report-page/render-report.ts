/** The HTML report on the quality and latency benches. */
import { comparisonSection } from '../../../tickmesh/src/commands/bench/report-page/comparison-section.ts'
import { renderPage } from '../../../tickmesh/src/commands/bench/report-page/render-report.ts'
import { headSection, type ReportInput, targetsSection } from './head-section.ts'
import { latencySection } from './latency-section.ts'
import { qualitySection } from './quality-section.ts'

export function renderReport(input: ReportInput): Promise<string> {
  const { quality, latency, comparison } = input
  return renderPage({
    sections: [
      headSection(input),
      targetsSection(quality),
      comparisonSection(comparison),
      qualitySection(quality),
      latencySection(latency),
    ],
    data: { quality, latency },
    script: new URL('page/main.ts', import.meta.url),
    moreStyles: [new URL('page/latency.css', import.meta.url)],
  })
}
