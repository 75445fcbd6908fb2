/** Loads the decoders of compressed meshes. They are optional packages, and only a file that needs one loads it. */
import { refuse } from './gltf-error.ts'

// Each `import()` stands directly in a `try`, because bundlers then accept that its package is missing.

export async function loadDraco() {
  try {
    // Each file gets its own instance, so its memory is freed, and a damaged file cannot break the next one.
    return await (await import('draco3d')).default.createDecoderModule()
  } catch (error) {
    return refuseWithout('draco3d', 'Draco', error)
  }
}

export async function loadMeshopt() {
  try {
    const { MeshoptDecoder } = await import('meshoptimizer')
    await MeshoptDecoder.ready
    return MeshoptDecoder
  } catch (error) {
    return refuseWithout('meshoptimizer', 'meshopt', error)
  }
}

function refuseWithout(name: string, compression: string, error: unknown): never {
  return refuse(
    `it is compressed with ${compression}, and the package ${name} cannot be loaded (${String(error).split('\n')[0]})`,
    `With npm, run: npm install ${name}`,
  )
}
