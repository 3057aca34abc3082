// Preloaded into the operator, so that its clock is the one of the mock cluster, which dates every answer.

const { fetch } = globalThis;

globalThis.fetch = async (...parameters) => {
  const response = await fetch(...parameters);
  const now = Date.parse(response.headers.get("date"));
  Date.now = () => now;
  return response;
};
