import{e as o,f as r,g as m}from"./part-SDXOOW7V.js";import"./part-KNYTQJ7Q.js";export{r as setNotifications,o as showNotification,m as useNotifications};
