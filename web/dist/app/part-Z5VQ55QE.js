import{e as o,f as r,g as m}from"./part-4UFFXP2P.js";import"./part-6L5LYLWP.js";export{r as setNotifications,o as showNotification,m as useNotifications};
