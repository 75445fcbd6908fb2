/** Which packages of Rapier a game with bodies must install, and the errors if it has not. */
import { NetError } from '@tickmesh/shared'

/** Other versions have other bindings and compute other results, so only these will do. */
export const RAPIER_PACKAGES = {
  2: { name: '@dimforge/rapier2d-deterministic-compat', version: '0.20.0' },
  3: { name: '@dimforge/rapier3d-deterministic-compat', version: '0.21.0' },
} as const

/** `installed` is the version that the game has, or undefined if it has none. */
export function checkRapier(dimensions: 2 | 3, installed: string | undefined): void {
  const { name, version } = RAPIER_PACKAGES[dimensions]
  if (installed === version) return
  throw new NetError(
    'BAD_DEFINITION',
    `tickmesh/physics${dimensions}d needs Rapier ${version}, but ${installed ?? 'none'} is installed.`,
    `With npm, run: npm install --save-exact ${name}@${version}`,
  )
}

interface RapierModule {
  init(): Promise<void>
  version(): string
}

/** Waits for the `import()` of Rapier, and starts it. A static import would fail before any code could explain why. */
export async function startRapier<Module extends RapierModule>(
  dimensions: 2 | 3,
  loading: Promise<Module>,
): Promise<Module> {
  const rapier = await loading.catch((error: unknown) => {
    if (isMissingPackage(error)) checkRapier(dimensions, undefined)
    throw error
  })
  await rapier.init()
  checkRapier(dimensions, rapier.version())
  return rapier
}

/** Node says so by a code. Vite puts a module that throws in the place of a missing optional peer. */
function isMissingPackage(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  return ('code' in error && error.code === 'ERR_MODULE_NOT_FOUND') || error.message.startsWith('Could not resolve')
}
