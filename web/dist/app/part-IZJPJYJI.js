import{e as o,f as r,g as m}from"./part-IAILGJBN.js";import"./part-V2W4T72U.js";export{r as setNotifications,o as showNotification,m as useNotifications};
