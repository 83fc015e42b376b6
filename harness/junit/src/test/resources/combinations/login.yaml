name: shop
program: ./correct/shop
image: faultline-test/shop:correct
arguments: ["{client}", "{data}"]
peers: direct
http:
  login: POST /login
  headers: {Authorization: "Bearer {token}"}
  failed: 401
  acknowledged: 202
operations:
  checkout: {do: [POST /orders, "POST /orders/{id}/pay"]}
rules:
  paid-once: {ask: GET /payments, always: each checkout.id exactly once}
