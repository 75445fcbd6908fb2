/** `tickmesh/phaser`: rooms in the scenes of Phaser 3 and 4. It does not import Phaser. */
export { playInScene } from './play-in-scene.ts'
