import{e as o,f as r,g as m}from"./part-QAXUNWCL.js";import"./part-VQXOMQQE.js";export{r as setNotifications,o as showNotification,m as useNotifications};
