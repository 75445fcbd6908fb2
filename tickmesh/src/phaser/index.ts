/** `tickmesh/phaser`: rooms in the scenes of Phaser 3.13 and later. It does not import Phaser. */
export { playInScene } from './play-in-scene.ts'
