/** What a shard has answered to another's numbered requests, so that it carries out a repeated request only once. */
import type { ShardId } from '../../core/shard-id.ts'

export interface ResponseCache<Answer> {
  /** The sender needs no answers any more to requests with a lower number. */
  settled: number
  readonly byRequest: Map<number, Answer>
}

export function responseCacheFor<Answer>(
  all: Map<ShardId, ResponseCache<Answer>>,
  sender: ShardId,
  settled: number,
): ResponseCache<Answer> {
  const answers = all.getOrInsert(sender, { settled: 0, byRequest: new Map<number, Answer>() })
  settle(answers, settled)
  return answers
}

export function settle(answers: ResponseCache<unknown>, settled: number): void {
  if (settled <= answers.settled) return
  answers.settled = settled
  for (const request of answers.byRequest.keys()) if (request < settled) answers.byRequest.delete(request)
}
