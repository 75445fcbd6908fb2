/** Errors in the player's words. */
import { playerText } from '@tickmesh/client'

const TEXTS = { SERVER_STOPPING: 'The server has stopped.', CONNECTION_LOST: 'The connection broke.' }

/** Returns what the player reads. The cause goes to the browser's console. */
export function explain(problem: unknown): string {
  console.info(problem)
  return playerText(problem, TEXTS)
}
