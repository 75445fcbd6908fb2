export type Bytes = ArrayBuffer | ArrayBufferView
/** The files to which a .gltf file refers, by path. */
export type Files = { readonly [path: string]: Bytes }
