/** The build turns these files into text: see scripts/shell-scripts.mjs. */
declare module '*.sh' {
  const script: string;
  export default script;
}

declare module '*.awk' {
  const program: string;
  export default program;
}
