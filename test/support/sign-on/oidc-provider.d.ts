/** The package has no types. */
declare module "oidc-provider" {
  // biome-ignore lint/suspicious/noExplicitAny: only one test file calls it.
  const Provider: any;
  export default Provider;
}
