/**
 * Refuses a Vite that is too old. Node links all imports before this check can run, so the plugin's modules must not
 * import by name what Vite 5 lacks.
 */
import { addCommand } from '@tickmesh/server/internal'
import * as vite from 'vite'
import { ProjectError } from '../project/project-error.ts'

const OLDEST = 6

export const VITE_MAJOR = Number.parseInt(vite.version, 10)

export function checkViteVersion(): void {
  if (VITE_MAJOR >= OLDEST) return
  throw new ProjectError(
    `Tickmesh needs Vite ${OLDEST} or newer, but this project has ${vite.version ?? 'an older one'}. Run: ${addCommand(`-D vite@${OLDEST}`)}`,
  )
}
