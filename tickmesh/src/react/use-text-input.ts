/** `useTextInput`: a text field that is sent with Enter. It needs no form, which a sandboxed iframe may not submit. */
import { useState } from 'react'

export interface TextInput {
  /** Spread these into an `<input>`. */
  readonly props: {
    readonly value: string
    onChange(event: { readonly currentTarget: { readonly value: string } }): void
    onKeyDown(event: { readonly key: string; readonly nativeEvent: { readonly isComposing: boolean } }): void
  }
  /** What has been typed, trimmed. */
  readonly text: string
  /** Does what Enter does, for a button beside the field. */
  submit(): void
}

/**
 * Keeps what a player types, and calls `onSubmit` with it on Enter, unless it is blank. The field is then emptied, unless
 * you pass `initial`: such a field edits a value, and keeps its text.
 *
 *     const chat = useTextInput((text) => room.send('say', { text }))
 *     return <input {...chat.props} maxLength={80} />
 */
export function useTextInput(onSubmit: (text: string) => unknown, initial?: string): TextInput {
  const [value, setValue] = useState(initial ?? '')
  const text = value.trim()
  const submit = () => {
    if (text === '') return
    onSubmit(text)
    if (initial === undefined) setValue('')
  }
  return {
    props: {
      value,
      onChange: ({ currentTarget }) => setValue(currentTarget.value),
      onKeyDown({ key, nativeEvent }) {
        // With an input method, as for Japanese, Enter also confirms a word.
        if (key === 'Enter' && !nativeEvent.isComposing) submit()
      },
    },
    text,
    submit,
  }
}
