/** Loads a .glb file for three.js. The page fetches a decoder only if the file is compressed. */
import { LoaderUtils } from 'three'
import { type GLTF, GLTFLoader } from 'three/addons/loaders/GLTFLoader.js'

export async function loadGltf(url: string): Promise<GLTF> {
  const response = await fetch(url)
  if (!response.ok) throw new Error(`Cannot fetch ${url}: the server answers ${response.status}.`)
  const bytes = await response.arrayBuffer()
  // The file begins with a header of 20 bytes, which has the length of the JSON that follows.
  const json = new TextDecoder().decode(bytes.slice(20, 20 + new DataView(bytes).getUint32(12, true)))
  const loader = new GLTFLoader()
  if (json.includes('_meshopt_compression')) {
    const { MeshoptDecoder } = await import('three/addons/libs/meshopt_decoder.module.js')
    loader.setMeshoptDecoder(MeshoptDecoder)
  }
  if (json.includes('KHR_draco_mesh_compression')) {
    const { DRACO_GLTF_CONFIG, DRACOLoader } = await import('three/addons/loaders/DRACOLoader.js')
    loader.setDRACOLoader(new DRACOLoader().setDecoderPath(DRACO_GLTF_CONFIG))
  }
  return loader.parseAsync(bytes, LoaderUtils.extractUrlBase(url)).finally(() => loader.dracoLoader?.dispose())
}
