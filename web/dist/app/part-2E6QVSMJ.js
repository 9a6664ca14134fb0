function r(){let{process:e}=globalThis;return e?.getBuiltinModule?.("node:fs/promises")}export{r as a};
