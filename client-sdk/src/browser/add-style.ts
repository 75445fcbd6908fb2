/** Gives a shadow root its style. A strict content security policy allows an adopted style sheet, but no `<style>`. */
export function addStyle(shadow: ShadowRoot, css: string): void {
  // Safari before 16.4 cannot adopt style sheets.
  if (shadow.adoptedStyleSheets === undefined)
    return shadow.append(Object.assign(document.createElement('style'), { textContent: css }))
  const sheet = new CSSStyleSheet()
  sheet.replaceSync(css)
  shadow.adoptedStyleSheets = [sheet]
}
