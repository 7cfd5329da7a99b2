/** Returns the gRPC path of a service's method, such as `/kv.v1.KV/Get`. */
export function pathOf(service: { readonly fullName: string }, method: { readonly name: string }): string {
  return `/${service.fullName}/${method.name}`;
}
