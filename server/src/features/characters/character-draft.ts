/** One character within a call of `change`. */
import { NetError } from '@tickmesh/shared'
import { equalPlain } from '@tickmesh/shared/internal'
import { type Container, isContainer } from '../../room/drafts/containers.ts'
import { Draft, type DraftTree, draftOf } from '../../room/drafts/draft.ts'
import { proxyOf } from '../../room/drafts/draft-proxy.ts'
import type { Edit } from '../../room/drafts/edit.ts'
import type { Editor } from '../../room/drafts/editor.ts'
import { nextVersion, type Version } from '../../room/drafts/frozen-versions.ts'
import { letStructuredCloneCopyDrafts } from '../../room/drafts/structured-clone-of-drafts.ts'
import { CHARACTER_FORMAT, LOADING_SLACK } from './character-format.ts'

export class CharacterDraft implements DraftTree {
  readonly root: Draft
  readonly format = CHARACTER_FORMAT
  readonly editor: Editor
  readonly givesAwayDrafts = true
  readonly #character: Pick<Version, 'value'>
  #state: 'changing' | 'failed' | { readonly result: Version; readonly edit: Edit } = 'changing'

  constructor(character: Pick<Version, 'value'>, editor: Editor) {
    letStructuredCloneCopyDrafts()
    this.#character = character
    this.editor = editor
    this.root = new Draft(this, character.value)
  }

  /** What the function of `change` gets. */
  get data(): Container {
    return proxyOf(this.root)
  }

  get isCurrent(): boolean {
    const state = this.#state
    if (typeof state === 'string') return state === 'changing'
    return this.editor.isRunning(state.edit) || this.#character.value === state.result.value
  }

  /** The character has become `result`. The commit still checks that it shares no object with other data. */
  end(result: Version, savedFields: readonly string[]): void {
    const { data } = this
    for (const name of savedFields) if (!equalPlain(data[name], result.value[name])) data[name] = result.value[name]
    const { edit } = this.editor
    edit.trees.push(this)
    this.#state = { result, edit }
  }

  /** Does nothing after `end`. */
  fail(): void {
    if (this.#state === 'changing') this.#state = 'failed'
  }

  beforeWrite(draft: Draft): void {
    // An object that the rules have taken out is their own.
    if (this.#state !== 'changing' && contains(this.root, draft, new Set())) throw lateWrite()
  }

  prepare(): object {
    const state = this.#state
    if (typeof state === 'string') throw lateWrite()
    const { value } = nextVersion(this.format, this.root, state.result, LOADING_SLACK)
    // The rules can still reach an object that they have put in.
    if (!equalPlain(value, state.result.value)) throw lateWrite()
    return value
  }

  finished(): void {}
}

function contains(value: unknown, wanted: Draft, seen: Set<object>): boolean {
  if (!isContainer(value) || seen.has(value)) return false
  seen.add(value)
  const draft = draftOf(value)
  if (draft === wanted || value === wanted.loan?.object) return true
  const items = draft === undefined ? value : (draft.slots ?? draft.loan?.object ?? {})
  return Object.values(items).some((item) => contains(item, wanted, seen))
}

function lateWrite(): NetError {
  const problem = 'the rules wrote to the character after its `change` had ended. The write would be lost.'
  return new NetError('BAD_STATE', problem, 'Make all writes inside the function that you pass to `change`.')
}
