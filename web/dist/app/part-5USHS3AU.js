import{e as o,f as r,g as m}from"./part-TJMCP5AP.js";import"./part-Z2E3CB6L.js";export{r as setNotifications,o as showNotification,m as useNotifications};
