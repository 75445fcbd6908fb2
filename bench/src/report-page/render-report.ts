/** The HTML report on the quality and latency benches. */
import { comparisonSection } from '../../../tickmesh/src/commands/bench/report-page/comparison-section.ts'
import { gridSection } from '../../../tickmesh/src/commands/bench/report-page/grid-section.ts'
import { renderPage } from '../../../tickmesh/src/commands/bench/report-page/render-report.ts'
import { headSection, type ReportInput, targetsSection } from './head-section.ts'
import { latencySection } from './latency-section.ts'
import { QUALITY_GROUPS } from './quality-figures.ts'

const QUALITY_LAYOUT = {
  title: 'Quality over the grid',
  note: 'Each cell covers all players. Red cells with a marked corner miss their target.',
  groups: QUALITY_GROUPS,
}

export function renderReport(input: ReportInput): Promise<string> {
  const { quality, latency, comparison } = input
  return renderPage({
    sections: [
      headSection(input),
      targetsSection(quality),
      comparisonSection(comparison),
      quality && gridSection(quality, QUALITY_LAYOUT),
      latencySection(latency),
    ],
    data: { quality, latency },
    script: new URL('page/main.ts', import.meta.url),
    moreStyles: [new URL('page/latency.css', import.meta.url)],
  })
}
